/**
 * Tests of the product's state machines against lying devices and agents. {@link
 * io.countersign.deploy.byzantine.Way} lists the misbehaviours, {@code Trial} runs one request, and
 * {@link io.countersign.deploy.byzantine.ByzantineRun} runs many.
 */
package io.countersign.deploy.byzantine;
