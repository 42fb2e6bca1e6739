/** The validator of an approvers' node, which checks ACME challenges from its own site. */
@NullMarked
package io.countersign.deploy.node.internal.validator;

import org.jspecify.annotations.NullMarked;
