/**
 * Rules of form that several signed objects share: versions, people's text, card signatures. Also
 * the cache of their parsed forms.
 */
@NullMarked
package io.countersign.protocol.evidence.internal.form;

import org.jspecify.annotations.NullMarked;
