import { config } from "zod";

// Otherwise zod probes whether it may compile code, which the page's policy forbids, and Firefox logs an error.
config({ jitless: true });
