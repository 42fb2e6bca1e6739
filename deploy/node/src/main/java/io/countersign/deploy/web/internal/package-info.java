/**
 * The listeners of a node besides its cluster port.
 *
 * <ul>
 *   <li>{@code NodeListener} serves programs, on the threads of {@code Workers}.
 *   <li>{@code WebServer} serves browsers. {@code WebCalls} admits a call under {@code
 *       BrowserRules} and runs its {@code WebRoute}, such as {@code StaticFiles}. {@code
 *       WebCertificate} keeps the certificate current. For programs it can also have a {@code
 *       DirectRoute}, and ask for {@code ClientCertificates}.
 *   <li>{@code CallRate} and {@code Slots} limit each address, and {@code Admissions} shares out
 *       full slots.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.web.internal;

import org.jspecify.annotations.NullMarked;
