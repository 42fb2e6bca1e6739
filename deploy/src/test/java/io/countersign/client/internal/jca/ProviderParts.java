package io.countersign.client.internal.jca;

import io.countersign.deploy.fuzz.Part;

/** The fuzz target for the JCA provider's argument. */
public final class ProviderParts {
  private ProviderParts() {}

  public static Part argument() {
    return Part.text(
            text -> JcaSettings.read(text, property -> null, variable -> null),
            "conf=a/client.conf, certificates=b,wait=90s,grant=ab,name=c")
        .refusing(IllegalArgumentException.class);
  }
}
