package io.countersign.service.internal.assessment;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a service knows of its store.
 *
 * @param shared true for a database, whose backups the service cannot see
 * @param usable false if the last attempt to read it failed
 * @param damaged true if a row did not open
 * @param keys empty if they have not been read since the service was unsealed
 */
public record StoreFacts(boolean shared, boolean usable, boolean damaged, Optional<Keys> keys) {
  /** The directory, in the service's own, whose stores an unsealing merges. */
  public static final String EARLIER_STORES = "earlier-stores";

  /** The file that lists the keys which only the store has. */
  public static final String STORE_ONLY_LIST = "store-only";

  /** The file that lists the keys which data named, and which could not be had. */
  public static final String MISSING_LIST = "keys-missing";

  /** The name of an earlier store of which the ring lists no backup. */
  public static final String FORMER = "former";

  /**
   * @param rootVersion the version of the root key that seals the store
   * @param unsaved true if the ring cannot derive some keys, and no backup is known to have them
   * @param renewable true if the service has a backup whose custodians are in force
   * @param wanted the backups of other stores that may have keys that this one lacks, by their ids
   * @param waiting true if another store is in place to be merged
   * @param missing the number of keys that data named, and that only another store can give
   * @param retiredRoot the labels for which data named a key that the policy could let a retired
   *     root key give
   * @param behind for each label whose current version is retired, the rotations that it needs
   * @param fragile if the store may lack versions of a root key that is not retired: the labels
   *     whose data no retired root key opens
   */
  public record Keys(
      int rootVersion,
      boolean unsaved,
      boolean renewable,
      List<String> wanted,
      boolean waiting,
      int missing,
      List<String> retiredRoot,
      Map<String, Integer> behind,
      List<String> fragile) {}
}
