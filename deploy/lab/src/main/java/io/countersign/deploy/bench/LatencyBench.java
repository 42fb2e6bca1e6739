package io.countersign.deploy.bench;

import io.countersign.deploy.bench.Orders.Order;
import io.countersign.deploy.bench.internal.Goal;
import io.countersign.deploy.client.ApiClient;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Measures signing latency on a running local ring, from the approved request to the verified
 * signature. Not thread-safe.
 */
public final class LatencyBench {
  private static final int ALONE = 60;
  private static final int FEW = 8;
  private static final List<Double> LOADS = List.of(0.1, 0.3, 0.5, 0.7, 0.85, 1.0, 1.2);

  private final Ring.KeySet key;
  private final Orders orders;
  private final SigningLoad load;
  private final SecretArithmetic engine;
  private final Consumer<String> progress;

  /** Takes the same parameters as {@link RingBench}. */
  public LatencyBench(
      Ring.KeySet key,
      ApiClient api,
      Orders orders,
      SecretArithmetic engine,
      Consumer<String> progress) {
    this.key = key;
    this.orders = orders;
    this.load = new SigningLoad(api, orders);
    this.engine = engine;
    this.progress = progress;
  }

  private List<Order> approved(double count) throws IOException {
    return orders.approved(SigningMode.PARALLEL, (int) Math.ceil(count));
  }

  /**
   * Compares the p99 latency at half of the ring's throughput with the median latency of an idle
   * ring.
   *
   * @param perSecond the ring's throughput
   */
  public Row tail(double perSecond, Duration duration) throws IOException, InterruptedException {
    Distribution alone = load.closed(approved(ALONE), 1).latency();
    SigningLoad.Measured half =
        load.open(approved(perSecond / 2 * duration.toSeconds()), perSecond / 2);
    return Row.reported(
        "99 of 100 latencies at half of full load / an unloaded ring's median",
        (double) half.latency().p99Millis() / Math.max(1, alone.medianMillis()),
        "x",
        String.format(
            Locale.ROOT,
            "%d ms of %d signatures at %.1f per second, median %d ms, %d rejected as busy; unloaded"
                + " %d ms",
            half.latency().p99Millis(),
            half.latency().n(),
            half.rate(),
            half.latency().medianMillis(),
            half.busy(),
            alone.medianMillis()));
  }

  /**
   * Compares the latency of a serial signature with the time its sequential arithmetic needs.
   *
   * @param warmUp the number of unmeasured serial signatures made first, at least 1
   */
  public Row serial(int warmUp) throws IOException, InterruptedException {
    var _ = load.closed(orders.approved(SigningMode.SERIAL, warmUp), FEW);
    Distribution serial;
    double bare;
    List<Order> wanted = orders.approved(SigningMode.SERIAL, ALONE);
    try (BareExponentiation beside = BareExponentiation.begin(engine, key.modulus())) {
      serial = load.closed(wanted, 1).latency();
      bare = beside.milliseconds();
    }
    int t = key.record().threshold();
    double allowed =
        bare
            * (t
                + (t - 2) * Goal.PROOF.target()
                + (t - 1) * (t - 2) / 2.0 * Goal.PROOF_VERIFICATION.target());
    return Row.reported(
        "latency of a serial " + t + "-of-" + key.n() + " signature / its arithmetic",
        serial.medianMillis() / allowed,
        "x",
        String.format(
            Locale.ROOT,
            "median %d ms of %d, approved to verified; %d exponentiations, %d proofs and %d"
                + " verifications take %.0f ms at their targets",
            serial.medianMillis(),
            serial.n(),
            t,
            t - 2,
            (t - 1) * (t - 2) / 2,
            allowed));
  }

  /**
   * Runs open-loop measurements at increasing request rates.
   *
   * @param perSecond the ring's throughput
   * @param each the duration of each measurement
   */
  public List<LoadPicture.Point> sweep(double perSecond, Duration each)
      throws IOException, InterruptedException {
    List<LoadPicture.Point> points = new ArrayList<>();
    for (double part : LOADS) {
      SigningLoad.Measured measured =
          load.open(approved(part * perSecond * each.toSeconds()), part * perSecond);
      LoadPicture.Point point =
          new LoadPicture.Point(
              part * perSecond, measured.rate(), measured.latency(), measured.busy());
      progress.accept(
          String.format(
              Locale.ROOT,
              "offered %.1f per second: %.1f signed, median %d ms, p99 %d ms",
              point.offered(),
              point.signed(),
              point.latency().medianMillis(),
              point.latency().p99Millis()));
      points.add(point);
    }
    return points;
  }
}
