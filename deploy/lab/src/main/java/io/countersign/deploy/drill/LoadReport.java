package io.countersign.deploy.drill;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * What came of a {@link LoadDrill}.
 *
 * @param requests that were accepted
 * @param clients that handed them in, at the same time
 * @param submitSeconds until the last of them was accepted
 * @param signSeconds from the return of the people's machines until all were signed
 * @param slowestStatusSeconds the longest that {@code status} took meanwhile
 * @param lost ids of requests that were accepted and are not signed
 * @param wrong ids of those whose signature does not verify
 * @param before the coordinator's memory before anything was asked
 * @param waiting while all of them waited for people
 * @param after once all were signed
 * @param peakMebibytes most resident memory that it ever had
 */
public record LoadReport(
    int requests,
    int clients,
    double submitSeconds,
    double signSeconds,
    double slowestStatusSeconds,
    List<String> lost,
    List<String> wrong,
    Memory before,
    Memory waiting,
    Memory after,
    double peakMebibytes) {
  /** Issue 5: a coordinator stays below. */
  public static final double MOST_MEBIBYTES = 512;

  public LoadReport {
    lost = List.copyOf(lost);
    wrong = List.copyOf(wrong);
  }

  /**
   * @param heapMebibytes in use after a full collection; -1 where there is no jcmd
   * @param residentMebibytes of the whole process after it
   */
  public record Memory(double heapMebibytes, double residentMebibytes) {}

  /** Whether nothing was lost and the coordinator stayed below its bound. */
  @JsonProperty("good")
  public boolean isGood() {
    return requests > 0 && lost.isEmpty() && wrong.isEmpty() && peakMebibytes < MOST_MEBIBYTES;
  }
}
