/**
 * {@code countersign doctor}: looks at a ring's folders, processes and answers, and says what is
 * wrong and what to do. It changes nothing, decrypts no share and works when everything is down.
 */
@NullMarked
package io.countersign.deploy.doctor;

import org.jspecify.annotations.NullMarked;
