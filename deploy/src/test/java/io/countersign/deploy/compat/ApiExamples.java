package io.countersign.deploy.compat;

import java.io.IOException;
import java.util.List;

/** Types that {@link ReleasedApiIT} takes as earlier and later versions of each other. */
public final class ApiExamples {
  private ApiExamples() {}

  public static class Empty {}

  public static class Plain {
    public int run(List<String> words) {
      return 0;
    }
  }

  public static class OtherResult {
    public long run(List<String> words) {
      return 0;
    }
  }

  public static class OtherArgument {
    public int run(List<Integer> words) {
      return 0;
    }
  }

  public static class Throwing {
    public int run(List<String> words) throws IOException {
      return 0;
    }
  }

  public static class Narrowed {
    protected int run(List<String> words) {
      return 0;
    }
  }

  public static class Static {
    public static int run(List<String> words) {
      return 0;
    }
  }

  public static class FinalMethod {
    public final int run(List<String> words) {
      return 0;
    }
  }

  public static final class FinalClass {
    public int run(List<String> words) {
      return 0;
    }
  }

  public abstract static class AbstractClass {
    public int run(List<String> words) {
      return 0;
    }
  }

  static class Hidden {
    public int run(List<String> words) {
      return 0;
    }
  }

  public static class NoConstructor {
    NoConstructor() {}

    public int run(List<String> words) {
      return 0;
    }
  }

  public static class Marked implements Cloneable {
    public int run(List<String> words) {
      return 0;
    }
  }

  public static class Inheriting extends Hidden {}

  public static class Variable {
    public int count;
  }

  public static class Constant {
    public final int count = Integer.parseInt("1");
  }

  public interface Contract {
    int run(List<String> words);
  }

  public interface LongerContract {
    int run(List<String> words);

    void stop();
  }

  public interface Lenient {
    int run(List<String> words);

    default void stop() {}
  }

  public sealed interface SealedContract {
    int run(List<String> words);
  }

  non-sealed interface Permitted extends SealedContract {}
}
