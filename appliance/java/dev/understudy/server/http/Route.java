package dev.understudy.server.http;

import java.util.function.Function;

/**
 * What answers the requests for one path.
 *
 * @param audience who may ask
 * @param isForPeople whether the answer is a page, so that a refusal is one, too
 */
record Route(Authorization.Audience audience, boolean isForPeople, Function<PageQuery, HttpAnswer> page) {}
