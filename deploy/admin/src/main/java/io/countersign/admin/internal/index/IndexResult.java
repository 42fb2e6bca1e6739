package io.countersign.admin.internal.index;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of an {@link IndexCheck} that has passed.
 *
 * @param compared the number of files that match the approver's copies
 * @param unchanged the number of files without a copy, whose entries the published index has
 * @param changes since the published index, sorted by kind and name. Empty if no repository was
 *     given, or it has no index at this path: every file was then compared, but a removal or a
 *     downgrade cannot be seen
 * @param publishedDate that of the published index, if it has one
 * @param validUntil when the new index expires, if it does
 * @param warnings what should make the approver look again, such as a field of a {@code Release}
 *     that changes; each is one line that is safe to show
 * @param notes the routine limits of the check, in the same form
 */
public record IndexResult(
    int compared,
    int unchanged,
    Optional<List<PackageChange>> changes,
    Optional<Instant> publishedDate,
    Optional<Instant> validUntil,
    List<String> warnings,
    List<String> notes) {}
