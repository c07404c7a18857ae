package io.weft.vxlan.xfrm;

/** XFRM_POLICY_IN or XFRM_POLICY_OUT. */
public enum Direction {
  IN(0),
  OUT(1);

  private final int code;

  Direction(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  static Direction of(int code) {
    return code == IN.code ? IN : OUT;
  }
}
