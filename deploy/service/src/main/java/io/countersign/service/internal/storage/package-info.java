/**
 * Small versioned rows. {@code Storage} is the contract, {@code FileStorage} serves one service and
 * {@code PostgresStorage} several. Nothing here encrypts or authenticates a row.
 */
@NullMarked
package io.countersign.service.internal.storage;

import org.jspecify.annotations.NullMarked;
