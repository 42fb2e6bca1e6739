package io.countersign.deploy.cluster;

import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Predicate;

/**
 * A class loader that hides all JAR manifests except Akka's, to speed up start-up. Akka reads every
 * manifest to compare its modules' versions, and Java verifies the digests of a signed JAR before
 * returning its manifest, which costs about 0.2 s per node.
 */
public final class AkkaClassLoader extends ClassLoader {
  static {
    var _ = registerAsParallelCapable();
  }

  /** The shared instance; library defaults are cached per class loader. */
  public static final AkkaClassLoader INSTANCE = new AkkaClassLoader(List.of());

  /** Also hides the defaults, and with them the serializers, that only coordinators use. */
  private static final AkkaClassLoader LEAN =
      new AkkaClassLoader(
          List.of("akka-persistence", "akka-cluster-tools", "slick", "coordinator-"));

  private static final String DEFAULTS = "reference.conf";

  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  /** Name prefixes of the JARs whose defaults are hidden. */
  private final List<String> hidden;

  private AkkaClassLoader(List<String> hidden) {
    super(AkkaClassLoader.class.getClassLoader());
    this.hidden = hidden;
  }

  /** Returns the loader for the actor system of a node in this role. */
  public static AkkaClassLoader of(Role role) {
    return role == Role.COORDINATOR ? INSTANCE : LEAN;
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    Enumeration<URL> all = super.getResources(name);
    return switch (name) {
      case MANIFEST -> only(all, jar -> jar.startsWith("akka-"));
      case DEFAULTS -> only(all, jar -> hidden.stream().noneMatch(jar::startsWith));
      default -> all;
    };
  }

  private static Enumeration<URL> only(Enumeration<URL> all, Predicate<String> jar) {
    return Collections.enumeration(
        Collections.list(all).stream().filter(url -> jar.test(jarName(url))).toList());
  }

  /** Returns the file name of a resource's JAR, or an empty string if it is in a directory. */
  private static String jarName(URL resource) {
    String path = resource.getPath();
    int end = path.lastIndexOf(".jar!/");
    return end < 0 ? "" : path.substring(path.lastIndexOf('/', end) + 1, end);
  }
}
