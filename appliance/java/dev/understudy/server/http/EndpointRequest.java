package dev.understudy.server.http;

import java.util.List;
import java.util.Map;

/**
 * What a client asks for.
 *
 * @param parameters what stands behind the question mark, by name
 */
record EndpointRequest(String path, Map<String, List<String>> parameters, Authorization.Credentials credentials) {}
