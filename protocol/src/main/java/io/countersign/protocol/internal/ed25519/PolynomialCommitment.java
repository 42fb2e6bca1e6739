package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Feldman's commitment to a polynomial: the base point times each coefficient, the constant first.
 */
public record PolynomialCommitment(List<Point> coefficients) {
  public PolynomialCommitment {
    coefficients = List.copyOf(coefficients);
  }

  public Point constant() {
    return coefficients.get(0);
  }

  /** Returns the commitment to the polynomial's value. */
  public Point at(int x) {
    Point value = Point.IDENTITY;
    for (int c = coefficients.size() - 1; c >= 0; c--) {
      value = value.times(BigInteger.valueOf(x)).plus(coefficients.get(c));
    }
    return value;
  }

  /**
   * @param other of the same degree
   */
  public PolynomialCommitment plus(PolynomialCommitment other) {
    return new PolynomialCommitment(
        IntStream.range(0, coefficients.size())
            .mapToObj(c -> coefficients.get(c).plus(other.coefficients.get(c)))
            .toList());
  }

  /**
   * Returns true if the values at 0, 1, 2 and so on are those of a polynomial of exactly this
   * degree. Its differences of that order are then constant, and not zero.
   */
  public static boolean haveDegree(List<Point> values, int degree) {
    List<Point> differences = values;
    for (int order = 0; order < degree; order++) {
      List<Point> before = differences;
      differences =
          IntStream.range(1, before.size())
              .mapToObj(i -> before.get(i).minus(before.get(i - 1)))
              .toList();
    }
    return Set.copyOf(differences).size() == 1 && !differences.contains(Point.IDENTITY);
  }
}
