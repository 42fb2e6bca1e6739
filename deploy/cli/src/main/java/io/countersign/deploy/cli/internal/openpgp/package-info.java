/**
 * Shares that approvers lock. {@link UnlockCommand} asks them to open a key, through {@link
 * UnlockRequests}, which the resharing commands use too. {@link LockText} describes the shares.
 */
@NullMarked
package io.countersign.deploy.cli.internal.openpgp;

import org.jspecify.annotations.NullMarked;
