/**
 * The {@code demo} command: {@link DemoCommand} starts a temporary ring and {@link DemoSteps} signs
 * with it.
 */
@NullMarked
package io.countersign.deploy.cli.internal.demo;

import org.jspecify.annotations.NullMarked;
