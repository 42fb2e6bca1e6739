/** Rules of form that several signed objects share: readable versions, and people's text. */
@NullMarked
package io.countersign.protocol.evidence.internal.form;

import org.jspecify.annotations.NullMarked;
