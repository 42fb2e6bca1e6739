/**
 * Secrets that only t devices together can unwrap, with a key of purpose {@code unwrap}.
 *
 * <ul>
 *   <li>{@link WrappedSecret}: a secret encrypted for one requester, as it is stored.
 *   <li>{@link DomainRoots}: the root key of a crypto service, derived or handed over.
 *   <li>{@link UnwrapDocument}: the content of a request to unwrap it.
 *   <li>{@link SealedPartials}: the devices' partial decryptions, which only the requester can
 *       read. A request with a seal has its partial signatures sealed in the same way.
 * </ul>
 */
@NullMarked
package io.countersign.protocol.internal.unwrap;

import org.jspecify.annotations.NullMarked;
