import { existsSync, readFileSync } from "node:fs";
import { rootCertificates } from "node:tls";
import { OperationError } from "../../../model/index.ts";
import { type ProgressListener, lastErrors, reportLastLine } from "../../host-tools/tool.ts";
import { connectEngine, streamingEngine } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { type Trial, tryOut } from "../engine/try-out.ts";
import { proxySettings } from "./build-image.ts";
import { dockerfileStageImage } from "./tools-image.ts";
import type { JarsWanted } from "../../builds/maven.ts";

/** Files that a script fetches from a package repository. It puts them into /out/lib. */
type Download = Pick<Trial, "script" | "files"> & Pick<JarsWanted, "name" | "otherwise">;

const downloadMsMax = 30 * 60_000;

/**
 * Runs a download in a container of the tools image, and copies its files into `directory/lib`. So this
 * machine needs no package manager. Throws OperationError "download".
 */
export async function download(
  wantedDownload: Download,
  directory: string,
  progress: ProgressListener,
): Promise<void> {
  const { name, otherwise, script, files } = wantedDownload;
  const image = await dockerfileStageImage(await connectEngine(), "tools", progress);
  const certificates = ownCertificates();
  progress(`getting ${name}`);
  const reporting = reportLastLine(() => `still getting ${name}`, progress);
  const { code, output } = await tryOut(await streamingEngine(), temporaryLabels("download"), {
    image,
    script: `set -e; update-ca-certificates >/dev/null 2>&1; mkdir -p /out/lib; cd /out\n${script}`,
    files: { ...certificates, ...files },
    env: Object.entries(proxySettings()).map((variable) => variable.join("=")),
    // Maven needs some hundred files before it fetches the first jar. This volume keeps them.
    host: { NetworkMode: "bridge", Binds: ["zabcheck-downloads:/cache"] },
    timeoutMs: downloadMsMax,
    endsWithUs: true,
    copy: { from: "/out/lib", into: directory },
  }).finally(() => clearInterval(reporting));
  if (code === 0) return;
  throw new OperationError(
    "download",
    `could not get ${name}: ${lastErrors(output)}`,
    `is it published, and do the Engine's containers reach its repository? Otherwise ${otherwise}`,
  );
}

/** The authorities that this machine trusts besides the public ones, such as that of a company's proxy. */
function ownCertificates(): Record<string, string> {
  const bundles = [process.env["NODE_EXTRA_CA_CERTS"] ?? "", "/etc/ssl/certs/ca-certificates.crt"];
  const text = bundles
    .filter(existsSync)
    .map((path) => readFileSync(path, "utf8"))
    .join("\n");
  const compact = (certificate: string): string => certificate.replaceAll(/\s/g, "");
  const usual = new Set(rootCertificates.map(compact));
  const own = [...new Set(text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g))].filter(
    (each) => !usual.has(compact(each)),
  );
  return Object.fromEntries(
    own.map((each, index) => [`usr/local/share/ca-certificates/own-${index}.crt`, `${each}\n`]),
  );
}
