/**
 * Shows X.509 and OpenSSH certificates, CRLs and CSRs as their fields. Start with {@link
 * Asn1Review}.
 */
@NullMarked
package io.countersign.sheets.internal.certificates;

import org.jspecify.annotations.NullMarked;
