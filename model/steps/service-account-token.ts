/** The steps of the token controller. */
import { defineSteps } from "#model/steps/define.ts"

export const serviceAccountTokenSteps = defineSteps({
  directory: "pkg/controller/serviceaccount",
  definitions: {
    "token Secret": { text: "A token Secret is a Secret with the `type` kubernetes.io/service-account-token." }
  },
  steps: {
    "token.sync": {
      requirements: {
        secret: { text: "Sync a token Secret when it is added or changed." },
        account: { text: "Sync a token Secret when its ServiceAccount is removed." },
        live: { text: "If your cache lacks the ServiceAccount that its `annotations` name, GET the ServiceAccount." }
      },
      source: "tokens_controller.go syncSecret, syncServiceAccount, getServiceAccount"
    },
    "token.fill": {
      requirements: {
        data: {
          text: "Add `token` and `namespace` to the `data` of a token Secret that lacks them.",
          rules: ["isComplete"],
          work: ["token"]
        },
        keep: { text: "Never replace a token.", rules: ["keepsToken"] },
        uid: {
          text: "In that update, write the ServiceAccount's uid to `kubernetes.io/service-account.uid`.",
          rules: ["namesAccount"]
        }
      },
      notes: [
        "With `--root-ca-file`, the controller also keeps the cluster's certificate in `ca.crt`.",
        "The API server refuses the update of an immutable Secret, so that Secret stays as it is."
      ],
      source: "tokens_controller.go generateTokenIfNeeded"
    },
    "token.delete": {
      requirements: {
        orphan: {
          text: "Delete a token Secret whose ServiceAccount does not exist, or has another uid than the annotation.",
          work: ["deletion"]
        }
      },
      source: "tokens_controller.go deleteToken"
    }
  }
})
