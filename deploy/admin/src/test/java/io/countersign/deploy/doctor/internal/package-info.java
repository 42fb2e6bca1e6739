/** Tests of {@code countersign doctor} on deliberately broken rings. */
package io.countersign.deploy.doctor.internal;
