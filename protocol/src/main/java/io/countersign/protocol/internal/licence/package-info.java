/**
 * Licences: a ring's signed word that a software package is valid.
 *
 * <ul>
 *   <li>{@link Statement}: what a key of purpose {@code licence} signs, a {@link Licence} or a
 *       {@link Latest} statement.
 *   <li>{@link Version}: the order of versions.
 *   <li>{@link Trust}: a terminal's file of trusted keys.
 *   <li>{@link Licences}: every check that a terminal makes.
 *   <li>{@link Bundle}: one file with a licence and its package.
 * </ul>
 */
@NullMarked
package io.countersign.protocol.internal.licence;

import org.jspecify.annotations.NullMarked;
