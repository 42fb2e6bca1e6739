package io.countersign.admin.internal.publish;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.ScratchFile;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.OCSPReqBuilder;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;

/** Fuzzes OCSP queries. */
public final class OcspParts {
  private OcspParts() {}

  public static Entry query(X509Certificate issuer) throws Exception {
    CertificateID id =
        new CertificateID(
            new BcDigestCalculatorProvider().get(CertificateID.HASH_SHA1),
            new X509CertificateHolder(issuer.getEncoded()),
            BigInteger.TWO);
    PreparedResponses none =
        new PreparedResponses(ScratchFile.folder("ocsp"), InstantSource.system());
    return Part.of(
            Form.OCTETS,
            input ->
                Part.accepted(
                    new OCSPResp(none.answer(input, serial -> false)).getStatus()
                        == OCSPResp.UNAUTHORIZED),
            new OCSPReqBuilder().addRequest(id).build().getEncoded())
        .refusing();
  }
}
