package io.countersign.deploy.local;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import java.io.IOException;

/** Fuzzes the files that name a local ring's processes. */
public final class PidParts {
  private PidParts() {}

  public static Part file() {
    return Part.file(
            Form.TEXT,
            file -> Part.accepted(ProcessId.read(file).isPresent()),
            Scene.utf8("12 345 0a-1b\n"),
            Scene.utf8("12 345\n"))
        .refusing(IOException.class);
  }
}
