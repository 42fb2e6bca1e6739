/**
 * The services of the JCA provider. {@code RingServices} creates them from {@code JcaSettings}: a
 * {@code RingKeyStore} hands out {@code RingPrivateKey} handles, with which a {@code RingSignature}
 * signs.
 */
@NullMarked
package io.countersign.client.internal.jca;

import org.jspecify.annotations.NullMarked;
