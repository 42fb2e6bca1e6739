package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.Trust;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of searching the signing devices' audit logs for a digest. {@link SignatureLookup}
 * uses it when the coordinator cannot prove which request a signature came from.
 *
 * @param requests a description of each request for which a device used its share, by id
 * @param gaps the reasons why a request may be missing; none if the account is complete
 * @param trusts the assumptions of a complete account
 */
public record DeviceAccount(
    Map<String, List<String>> requests, List<String> gaps, List<Trust> trusts) {
  /** An account that rests on no device's word. */
  public DeviceAccount(Map<String, List<String>> requests, List<String> gaps) {
    this(requests, gaps, List.of());
  }

  /** Searches the devices' logs of a key for a digest in hex. */
  @FunctionalInterface
  public interface Source {
    DeviceAccount of(String key, String digest) throws IOException, InterruptedException;
  }

  /**
   * Reads the logs. A requester's view is never complete, since it lacks the requests of others.
   */
  public static Source from(DeviceLogs logs) {
    return (key, digest) -> {
      DeviceLogs.Found found = logs.find(key, List.of(digest));
      Map<String, List<String>> requests = new LinkedHashMap<>();
      // Devices may describe one request differently, and none may hide another's description.
      found
          .requests()
          .forEach(one ->
              requests
                  .computeIfAbsent(one.request().id(), id -> new ArrayList<>())
                  .addAll(one.lines()));
      List<String> gaps = new ArrayList<>(found.reasons());
      if (!logs.requester().isEmpty()) {
        gaps.add(
            "a requester sees only its own requests: ask with the --card of an approver of key "
                + key);
      }
      return new DeviceAccount(requests, gaps, gaps.isEmpty() ? found.trusts() : List.of());
    };
  }

  static DeviceAccount unavailable(String why) {
    return new DeviceAccount(Map.of(), List.of(why));
  }
}
