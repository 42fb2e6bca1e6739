package io.countersign.deploy.cli.internal.help;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The text of {@code --version}: the version and, if the build recorded it, the commit. */
final class VersionProvider implements CommandLine.IVersionProvider {
  private static final String BUILD = "/io/countersign/deploy/cli/build.properties";

  @Override
  public String[] getVersion() throws IOException {
    Properties build = new Properties();
    try (InputStream in = VersionProvider.class.getResourceAsStream(BUILD)) {
      if (in != null) {
        build.load(in);
      }
    }
    return new String[] {
      text(VersionProvider.class.getPackage().getImplementationVersion(), build)
    };
  }

  static String text(@Nullable String version, Properties build) {
    String commit = build.getProperty("commit", "").strip();
    return "countersign "
        + (version == null ? "development" : version)
        + (commit.isEmpty() ? "" : " (commit " + commit + ")");
  }
}
