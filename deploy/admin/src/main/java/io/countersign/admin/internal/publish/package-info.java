/** Publishes CAs' certificates, CRLs and OCSP responses over HTTP, and keeps them fresh. */
@NullMarked
package io.countersign.admin.internal.publish;

import org.jspecify.annotations.NullMarked;
