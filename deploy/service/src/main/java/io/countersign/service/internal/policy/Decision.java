package io.countersign.service.internal.policy;

import java.util.Optional;

/**
 * The terms on which a call is allowed. {@code translate} has both sides, {@code random} neither.
 *
 * @param line the line of the rule in the policy's file
 * @param incoming present if the operation {@linkplain Operation#consumes consumes}
 * @param outgoing present if the operation {@linkplain Operation#produces produces}
 */
public record Decision(
    int line, DataType type, Optional<Protection> incoming, Optional<Protection> outgoing) {}
