package io.countersign.admin.internal.lookup;

import io.countersign.admin.internal.devicelog.DeviceLogs;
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
 */
public record DeviceAccount(Map<String, List<String>> requests, List<String> gaps) {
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
      found.requests().forEach(one -> requests.put(one.request().id(), one.lines()));
      List<String> gaps = new ArrayList<>(found.reasons());
      if (!logs.requester().isEmpty()) {
        gaps.add(
            "a requester sees only its own requests: ask with the --card of an approver of key "
                + key);
      }
      return new DeviceAccount(requests, gaps);
    };
  }

  static DeviceAccount unavailable(String why) {
    return new DeviceAccount(Map.of(), List.of(why));
  }
}
