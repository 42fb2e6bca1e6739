/**
 * The one assessment of a crypto service: pure functions from its facts to findings. The health
 * route, the metrics and the commands all show these.
 */
@NullMarked
package io.countersign.service.internal.assessment;

import org.jspecify.annotations.NullMarked;
