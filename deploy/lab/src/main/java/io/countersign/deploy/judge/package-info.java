/**
 * Judges what a chaos drill left behind: the clients' history, every node's log, every signature.
 * It shares no code with the product and reads the formats as their pages describe them
 * (deploy/docs/node-log.md, chaos.md), with nothing but the JDK and {@code openssl}; an
 * architecture test holds that. So a fault that the product has on both sides of a comparison shows
 * here.
 */
@NullMarked
package io.countersign.deploy.judge;

import org.jspecify.annotations.NullMarked;
