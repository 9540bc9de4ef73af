package dev.understudy.serve.readiness;

import java.util.Set;

/**
 * What a client that could move needs from its next server. Similar clients have equal demands.
 *
 * @param remote the target of the remote that it uses
 * @param issuer the hash of the name of its certificate's issuer; 0 without a certificate
 * @param administrator the names in its certificate if it has all rights; else empty
 */
public record Demand(String database, String remote, long issuer, Set<String> administrator) {}
