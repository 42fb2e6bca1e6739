/**
 * The training run that fills the class-data archive (AppCDS), which makes nodes start several
 * times faster.
 */
@NullMarked
package io.countersign.deploy.training;

import org.jspecify.annotations.NullMarked;
