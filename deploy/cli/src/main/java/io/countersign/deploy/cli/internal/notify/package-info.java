/** The command that tests how a coordinator notifies approvers. */
@NullMarked
package io.countersign.deploy.cli.internal.notify;

import org.jspecify.annotations.NullMarked;
