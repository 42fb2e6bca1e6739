package io.countersign.admin.internal.change;

import java.util.List;

/**
 * A command as it can be repeated.
 *
 * @param subject its name and operands, which a repetition with other options shares
 * @param words all that follows {@code countersign}
 * @param directory where it was typed
 */
public record Invocation(String subject, List<String> words, String directory) {}
