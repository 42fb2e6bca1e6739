/** Deterministic X.509 certificates, for the ceremony and for the running admin key. */
@NullMarked
package io.countersign.protocol.internal.x509;

import org.jspecify.annotations.NullMarked;
