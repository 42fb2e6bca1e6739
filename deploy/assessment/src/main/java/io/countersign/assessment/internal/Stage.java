package io.countersign.assessment.internal;

/**
 * The place of a {@link Step} in the plan that merges the cures of all findings. Steps are taken in
 * the order of these constants: those that save shares come before those that outdate backups.
 */
public enum Stage {
  /** Warnings to keep devices running, because their shares may be only in memory. */
  KEEP,
  /** Steps that need no signature, such as starting a node or connecting a token. */
  REPAIR,
  /** Restores nodes from their backups. */
  RESTORE,
  /** Starts a new group of coordinators, which the restored ones then belong to. */
  REGROUP,
  /** Steps without which no record can be signed. */
  ADMIN_KEY,
  /** Lists the restores in the ring's record. */
  CONFIRM,
  /** Unlocks the shares of other keys than the admin key. */
  UNLOCK,
  /** Steps that get current backups into their store. No refresh is advised while one is open. */
  RENEWAL,
  /** Ends the resharings that a replacement takes over. */
  CANCEL,
  /** Replaces nodes that cannot be restored. */
  REPLACE,
  /** The default, for a step whose place does not matter. */
  OTHER,
  /** Steps that outdate the backups of a key's devices. */
  REFRESH,
  /** Makes new backups, which an earlier stage would outdate. */
  BACKUP,
  /** Steps that give something up, or end a pause. */
  LAST,
  /** Asks for the findings again, because the steps so far uncover further facts. */
  REVIEW,
  /** A second choice, which only its finding shows. */
  FALLBACK
}
