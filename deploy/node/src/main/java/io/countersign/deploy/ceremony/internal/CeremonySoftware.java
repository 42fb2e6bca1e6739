package io.countersign.deploy.ceremony.internal;

import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.node.internal.Tools;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The hash that a ceremony's parties compare. Unlike nodes, they also load the {@link Tools}. */
public final class CeremonySoftware {
  private static @Nullable Octets ours;

  private CeremonySoftware() {}

  public static synchronized Octets ofThisProcess() throws IOException {
    if (ours == null) {
      ours = of(SoftwareHash.ofThisProcess(), Tools.open().jars());
    }
    return ours;
  }

  static Octets of(Octets classPath, List<Path> tools) throws IOException {
    Map<String, Octets> parts = new HashMap<>(Map.of("lib", classPath));
    for (Path jar : tools) {
      try (InputStream in = Files.newInputStream(jar)) {
        parts.put("tools/" + jar.getFileName(), SoftwareHash.hash(in));
      }
    }
    return SoftwareHash.of(parts);
  }
}
