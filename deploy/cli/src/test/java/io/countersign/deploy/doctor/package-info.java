/** Rings with something wrong, for {@code countersign doctor}. */
package io.countersign.deploy.doctor;
