package kubernetes

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// printed decodes a manifest as the API server does: no field is unknown, in the wrong case, or there twice.
func printed(t *testing.T, flags ...string) (job batch.Job) {
	pinyon := exec.Command("go", append([]string{"run", "-C", "../..", "./cmd/pinyon", "sweep", "--on", "kubernetes"}, flags...)...)
	pinyon.Stderr = os.Stderr
	text, err := pinyon.Output()
	if err == nil {
		text, err = yaml.YAMLToJSONStrict(text)
	}
	if err != nil {
		t.Fatal(err)
	}
	if strict, err := json.UnmarshalStrict(text, &job); err != nil || strict != nil {
		t.Fatal(err, strict)
	}
	return job
}

func TestManifest(t *testing.T) {
	const target = "./adapter '$(HOME)' \"$$\" # a: b\n- \\ \x7f é 😀 %s"
	job := printed(t, "--target", target, "--shards", "7", "--parallel", "2", "--image", "example.com/pinyon:1", "--volume", "123")
	spec, pod := job.Spec, job.Spec.Template.Spec
	container, rules := pod.Containers[0], spec.PodFailurePolicy.Rules
	codes, disrupted := rules[1].OnExitCodes, rules[0].OnPodConditions[0]
	for rule, holds := range map[string]bool{
		"it is a Job":                  job.GroupVersionKind() == batch.SchemeGroupVersion.WithKind("Job"),
		"its pods have valid names":    validation.IsDNS1123Label(job.Name+"-99999") == nil,
		"each shard has an index":      *spec.CompletionMode == batch.IndexedCompletion && *spec.Completions == 7 && *spec.Parallelism == 7,
		"a pod knows their number":     slices.Contains(container.Args, "--shard=auto") && slices.Contains(container.Args, "--shards=7"),
		"pods of an index take turns":  *spec.PodReplacementPolicy == batch.Failed && pod.RestartPolicy == core.RestartPolicyNever,
		"an eviction costs no attempt": rules[0].Action == batch.PodFailurePolicyActionIgnore && disrupted.Type == core.DisruptionTarget && disrupted.Status == core.ConditionTrue,
		"a violation ends one index":   rules[1].Action == batch.PodFailurePolicyActionFailIndex && *spec.BackoffLimitPerIndex > 0 && slices.Contains(codes.Values, 1),
		"the exit codes are valid":     codes.Operator == batch.PodFailurePolicyOnExitCodesOpIn && *codes.ContainerName == container.Name && slices.IsSorted(codes.Values) && codes.Values[0] > 0,
		"each run has a processor":     container.Resources.Requests.Cpu().Value() == 2,
		"the claim is mounted":         pod.Volumes[0].PersistentVolumeClaim.ClaimName == "123" && container.VolumeMounts[0].Name == pod.Volumes[0].Name,
		"the results go there":         slices.Contains(container.Args, "--out="+container.VolumeMounts[0].MountPath+"/sweep/"+job.Name),
		"it needs no privileges":       *pod.SecurityContext.RunAsNonRoot && *pod.SecurityContext.RunAsUser != 0 && !*container.SecurityContext.AllowPrivilegeEscalation,
		"a quota can count it":         len(container.Resources.Requests) == 2 && len(container.Resources.Limits) == 2,
		"text stays text":              slices.Contains(container.Args, "--target="+strings.ReplaceAll(target, "$", "$$")),
	} {
		if !holds {
			t.Errorf("not so: %s", rule)
		}
	}
}
