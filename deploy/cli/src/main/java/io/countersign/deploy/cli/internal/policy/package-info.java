/** The commands for approvers and the access policy. */
@NullMarked
package io.countersign.deploy.cli.internal.policy;

import org.jspecify.annotations.NullMarked;
