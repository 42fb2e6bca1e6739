package io.countersign.deploy.bench;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Yardstick;
import io.countersign.protocol.thresholdrsa.ShareSteps;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The steps of {@code countersign lab bench primitives} as JMH benchmarks, for use with JMH's
 * profilers. Reported ratios come from that command, which interleaves the steps.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ShareStepsBenchmark {
  @Param({"2048", "3072", "4096"})
  int bits;

  private ShareSteps steps;
  private Yardstick bare;

  @Setup
  public void open() {
    SecureRandom random = new SecureRandom();
    steps = new ShareSteps(bits, Engines.best(), random);
    bare = Yardstick.of(steps.modulus(), random).orElseThrow();
  }

  @TearDown
  public void close() {
    bare.close();
    steps.close();
  }

  @Benchmark
  public void bareExponentiation() {
    bare.run();
  }

  @Benchmark
  public void partialSignature() {
    steps.partial();
  }

  /** With its nonce, which a device makes while it is idle. */
  @Benchmark
  public void proof() {
    steps.prepare();
    steps.proof();
  }

  @Benchmark
  public void verification() {
    steps.verification();
  }
}
