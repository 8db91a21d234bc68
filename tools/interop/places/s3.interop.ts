/** The suite of places for backups against a real server that speaks S3. See run.sh. */
import { randomBytes } from "node:crypto";
import { s3Bucket } from "@rookery/backup";
import { objectStoreSuite } from "@rookery/backup/conformance";

const { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID = "", AWS_SECRET_ACCESS_KEY = "", BUCKET = "" } = process.env;
const credentials = () => ({ accessKeyId: AWS_ACCESS_KEY_ID, secretAccessKey: AWS_SECRET_ACCESS_KEY });

objectStoreSuite({
  name: "S3",
  // More than one part, and more than one answer.
  largeBytes: 12 << 20,
  manyObjects: 25,
  timeoutMs: 180_000,
  async open() {
    const prefix = `${randomBytes(8).toString("hex")}/`;
    const again = () =>
      s3Bucket({ bucket: BUCKET, prefix, endpoint, credentials, partBytes: 5 << 20, listedAtOnce: 10 });
    return { store: again(), again };
  },
});
