package io.countersign.deploy.cluster;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * This program's class loader, but that of all manifests it shows Akka's alone. Akka reads them as
 * it starts, to compare the versions of its parts; and before Java gives the manifest of a signed
 * library it checks the digests of all that is in it, a fifth of a second for each node.
 */
public final class AkkaClassLoader extends ClassLoader {
  static {
    boolean unused = registerAsParallelCapable();
  }

  /** One for all, for the libraries' settings are read once for each loader. */
  public static final AkkaClassLoader INSTANCE = new AkkaClassLoader();

  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  private AkkaClassLoader() {
    super(AkkaClassLoader.class.getClassLoader());
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    Enumeration<URL> all = super.getResources(name);
    if (!name.equals(MANIFEST)) {
      return all;
    }
    List<URL> akka =
        Collections.list(all).stream().filter(url -> url.getPath().contains("/akka-")).toList();
    return Collections.enumeration(akka);
  }
}
