package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Checks that the shares of a key lie on one polynomial of degree t - 1 whose value at 0, plus the
 * public remainder, is the shared exponent. It uses only the public verification values.
 *
 * <p>Instead of one Lagrange equation for each device beyond the t-th, it requires every t-th
 * finite difference to be 0. That is equivalent, since every prime factor of m exceeds n, and needs
 * multiplications instead of exponentiations.
 */
final class PolynomialCheck {
  private PolynomialCheck() {}

  /**
   * Checks the polynomial's degree and its value at 0.
   *
   * @throws CheckFailed {@code record}
   */
  static void check(PublicRecord record, ValueGroup group) {
    RecordCheck.requireNoChain(record);
    List<BigInteger> values = record.verificationValues().get(0);
    int t = record.threshold().t();
    RecordCheck.require(
        hasDegreeBelow(t, values, group),
        "the shares are not on one polynomial of degree " + (t - 1));
    RecordCheck.require(endsAtD(record, values, group), "the polynomial is not d at 0");
  }

  /** Differences in the exponent are quotients, kept as {@code over / under}. */
  private static boolean hasDegreeBelow(int t, List<BigInteger> values, ValueGroup group) {
    List<BigInteger> over = new ArrayList<>(values);
    List<BigInteger> under = new ArrayList<>(Collections.nCopies(values.size(), BigInteger.ONE));
    for (int order = 1; order <= t; order++) {
      for (int i = 0; i < values.size() - order; i++) {
        BigInteger difference = group.multiply(over.get(i + 1), under.get(i));
        under.set(i, group.multiply(under.get(i + 1), over.get(i)));
        over.set(i, difference);
      }
      // With a lower degree, fewer than t devices could sign.
      RecordCheck.require(
          order != t - 1 || !over.get(0).equals(under.get(0)),
          "fewer than " + t + " shares determine the polynomial");
    }
    int left = values.size() - t;
    return over.subList(0, left).equals(under.subList(0, left));
  }

  /**
   * Checks {@code v^(e (pub + f(0))) = v^sigma}, using {@code f(0) = sum_{k=1..t} (-1)^(k+1) C(t,k)
   * f(k)}.
   */
  private static boolean endsAtD(PublicRecord record, List<BigInteger> values, ValueGroup group) {
    int t = record.threshold().t();
    BigInteger over = group.pow(record.v(), record.pub().get(0));
    BigInteger under = BigInteger.ONE;
    BigInteger binomial = BigInteger.ONE;
    for (int k = 1; k <= t; k++) {
      binomial = binomial.multiply(BigInteger.valueOf(t - k + 1L)).divide(BigInteger.valueOf(k));
      BigInteger power = group.pow(values.get(k - 1), binomial);
      if (k % 2 == 1) {
        over = group.multiply(over, power);
      } else {
        under = group.multiply(under, power);
      }
    }
    BigInteger e = BigInteger.valueOf(record.publicExponent());
    BigInteger end = group.pow(record.v(), record.sigma());
    return group.pow(over, e).equals(group.multiply(group.pow(under, e), end));
  }
}
