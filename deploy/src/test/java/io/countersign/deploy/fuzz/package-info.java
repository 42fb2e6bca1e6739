/**
 * Fuzzing of every place where untrusted bytes enter the product; {@link
 * io.countersign.deploy.fuzz.Entries} lists the targets. {@code FuzzIT} runs briefly with every
 * build, {@link io.countersign.deploy.fuzz.FuzzRun} for any length of time, and {@link
 * io.countersign.deploy.fuzz.JazzerTarget} under Jazzer.
 */
package io.countersign.deploy.fuzz;
