package io.countersign.deploy.cluster;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * A class loader that hides all JAR manifests except Akka's, to speed up start-up. Akka reads every
 * manifest to compare its modules' versions, and Java verifies the digests of a signed JAR before
 * returning its manifest, which costs about 0.2 s per node.
 */
public final class AkkaClassLoader extends ClassLoader {
  static {
    boolean unused = registerAsParallelCapable();
  }

  /** The shared instance; library defaults are cached per class loader. */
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
