package io.countersign.coordinator;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The state of the keys' shares and of resharing; the JSON of {@code GET /v1/custody}.
 *
 * @param record sequence number of the configuration record that the view describes
 * @param keys all keys that are not deleted
 * @param orders resharings that are ordered or due, and not committed yet
 * @param leaving devices that will be revoked once they hold no key
 */
@NullMarked
public record CustodyView(long record, List<Key> keys, List<Order> orders, List<String> leaving) {
  /** Phase of an order for which no run can start now. */
  public static final String WAITING = "waiting";

  /** Phase in which the new holders make encryption keys. */
  public static final String PREPARING = "preparing";

  /** Phase in which t current holders deal sub-shares. */
  public static final String DEALING = "dealing";

  /** Phase in which the new holders check, store and acknowledge their shares. */
  public static final String DELIVERING = "delivering";

  /** Phase in which the admin key signs the record that makes the new shares count. */
  public static final String COMMITTING = "committing";

  /** Copies the lists. */
  public CustodyView {
    keys = List.copyOf(keys);
    orders = List.copyOf(orders);
    leaving = List.copyOf(leaving);
  }

  /**
   * A key's current shares.
   *
   * @param epoch 0 for the shares as first dealt; numbers may be skipped
   * @param since start of the epoch, in seconds since 1970
   * @param devices all holders, in the order of their indices
   * @param absent holders that missed the last resharing and have no share until the next
   * @param destroyed devices that have signed for the destruction of their earlier shares
   * @param undestroyed unrevoked devices that have not, so far as this coordinator has seen
   */
  public record Key(
      String name,
      int epoch,
      long since,
      int threshold,
      List<String> devices,
      List<String> absent,
      List<String> destroyed,
      List<String> undestroyed) {
    /** Copies the lists. */
    public Key {
      devices = List.copyOf(devices);
      absent = List.copyOf(absent);
      destroyed = List.copyOf(destroyed);
      undestroyed = List.copyOf(undestroyed);
    }
  }

  /**
   * A pending resharing.
   *
   * @param id hex
   * @param cause {@code ordered} by a record, {@code scheduled}, or {@code catch-up}
   * @param threshold the new t
   * @param devices the new holders
   * @param phase one of the constants of {@link CustodyView}
   * @param runs runs that this coordinator has started for it
   * @param acknowledged new holders that have stored their share in the current run
   * @param needed acknowledgements needed for the commit
   * @param waitingFor devices from which something is missing
   * @param blocked true if it cannot go on until somebody acts, as {@code waitingFor} describes
   * @param culprits devices that were left out for a wrong value
   * @param text one sentence on the phase, whom it waits for, and the next step
   */
  public record Order(
      String id,
      String key,
      String cause,
      int threshold,
      List<String> devices,
      String phase,
      int runs,
      List<String> acknowledged,
      int needed,
      List<Wait> waitingFor,
      boolean blocked,
      List<RequestView.CulpritView> culprits,
      String text) {
    /** Copies the lists. */
    public Order {
      devices = List.copyOf(devices);
      acknowledged = List.copyOf(acknowledged);
      waitingFor = List.copyOf(waitingFor);
      culprits = List.copyOf(culprits);
    }
  }

  /**
   * A device that an order waits for.
   *
   * @param reason {@code working}, {@code down}, {@code behind} (it lacks the current record),
   *     {@code locked}, {@code no-share} or {@code refused}
   * @param detail the device's own explanation or the next step; may be empty
   */
  public record Wait(String device, String reason, String detail) {}
}
