package io.countersign.deploy.cli.internal.help;

import picocli.CommandLine;

/** What {@code --version} prints. */
public final class VersionProvider implements CommandLine.IVersionProvider {
  @Override
  public String[] getVersion() {
    String version = VersionProvider.class.getPackage().getImplementationVersion();
    return new String[] {"countersign " + (version == null ? "development" : version)};
  }
}
