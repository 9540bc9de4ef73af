package dev.understudy.net.rpc;

import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * What a member shows the others over TLS, and whom it believes.
 *
 * @param key with its certificate
 */
public record Credentials(KeyManager key, TrustManager trust) {}
