/**
 * The applications' HTTPS API.
 *
 * <ul>
 *   <li>{@code ServiceApi} is the server.
 *   <li>{@code DoRoute} serves {@code POST /v1/do}: it parses a {@code DoRequest}, holds a large
 *       result in a {@code Spool}, and answers with one of the {@code Answers}.
 *   <li>{@code ApiRoutes} has all other routes: logon, requests, keys, health and metrics.
 *   <li>{@code CallEntry} puts each call into the audit log and the {@code Metrics}.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.http;

import org.jspecify.annotations.NullMarked;
