package io.countersign.deploy.chaos;

import java.util.Random;

/** What people do about one request. */
enum Story {
  /** One more yes than the machines' at each device, as soon as they see it. */
  AGREED,
  /** The same, but at one device somebody takes his yes back, and another has to give his. */
  WITHDRAWN,
  /** Both people of one device refuse: the others have to sign. */
  REFUSED_ONCE,
  /** All people refuse: it must never be signed. */
  REFUSED;

  static Story draw(Random random) {
    int hundredth = random.nextInt(100);
    return hundredth < 85
        ? AGREED
        : hundredth < 91 ? WITHDRAWN : hundredth < 96 ? REFUSED_ONCE : REFUSED;
  }
}
