package io.weft.security.tls;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import javax.crypto.Cipher;
import javax.crypto.NoSuchPaddingException;
import org.bouncycastle.jcajce.util.JcaJceHelper;
import org.bouncycastle.jcajce.util.ProviderJcaJceHelper;
import org.bouncycastle.tls.crypto.impl.jcajce.JcaTlsCryptoProvider;

/** Uses Bouncy Castle for TLS, except for the JDK's hardware-accelerated AES-GCM. */
final class TlsCrypto extends JcaTlsCryptoProvider {
  private static final String AES_GCM = "AES/GCM/NoPadding";
  private static final String JDK = "SunJCE";

  private final JcaJceHelper helper;

  TlsCrypto(Provider bouncyCastle) {
    helper = new Helper(bouncyCastle);
  }

  @Override
  public JcaJceHelper getHelper() {
    return helper;
  }

  private static final class Helper extends ProviderJcaJceHelper {
    Helper(Provider bouncyCastle) {
      super(bouncyCastle);
    }

    @Override
    public Cipher createCipher(String algorithm)
        throws NoSuchAlgorithmException, NoSuchPaddingException {
      if (algorithm.equals(AES_GCM)) {
        try {
          return Cipher.getInstance(algorithm, JDK);
        } catch (GeneralSecurityException e) {
          // Fall back to the slower implementation.
        }
      }
      return super.createCipher(algorithm);
    }

    /** Runs for every record, and Bouncy Castle's own parameters go through ASN.1. */
    @Override
    public AlgorithmParameters createAlgorithmParameters(String algorithm)
        throws NoSuchAlgorithmException {
      if (algorithm.equals("GCM")) {
        try {
          return AlgorithmParameters.getInstance(algorithm, JDK);
        } catch (GeneralSecurityException e) {
          // Fall back to the slower implementation.
        }
      }
      return super.createAlgorithmParameters(algorithm);
    }
  }
}
