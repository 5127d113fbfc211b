import { describeTranscript } from "./run-transcript.js";

describeTranscript("recovery");
