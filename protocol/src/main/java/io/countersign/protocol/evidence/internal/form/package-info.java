/** Rules of form that several signed objects share: versions, people's text, card signatures. */
@NullMarked
package io.countersign.protocol.evidence.internal.form;

import org.jspecify.annotations.NullMarked;
