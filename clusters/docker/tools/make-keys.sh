# shellcheck shell=sh
# Writes PEM files to /keys: the certificate of a new authority, and a key with its certificate for servers and for clients.
# SERVER_NAMES is a subjectAltName. CLIENT is the common name of the clients.
set -eu
mkdir /keys
cd /keys

# The certificates are valid for ten years before and after today, so they outlast the jumps of the fault `clock`.
# OpenSSL 3.0 has no option for the first day, so it runs with a false clock.
certify() {
  name=$1
  shift
  LD_PRELOAD=/opt/zabcheck/libfaketimeMT.so.1 FAKETIME=-3650d \
    openssl req -x509 -days 7300 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout "$name.key" -out "$name.crt" "$@"
}

issue() {
  certify "$@" -CA authority.crt -CAkey authority.key -addext basicConstraints=CA:FALSE
  cat "$1.key" "$1.crt" >"$1.pem"
}

certify authority -subj /CN=zabcheck
cp authority.crt authority.pem
issue server -subj /CN=server -addext "subjectAltName=$SERVER_NAMES"
issue client -subj "/CN=$CLIENT"
