package dev.understudy.server.http;

import java.util.function.Function;

/**
 * What answers the requests for one path.
 *
 * @param isForPeople whether the answer is a page, so that a refusal is one, too
 */
record Route(boolean isForPeople, Function<PageQuery, HttpAnswer> page) {}
