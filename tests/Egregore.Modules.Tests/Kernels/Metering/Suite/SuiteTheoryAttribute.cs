namespace Egregore.Sandbox.Tests.Suite;

/// <summary>A theory that needs the official suite's archive, and is skipped if it is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SuiteTheoryAttribute : TheoryAttribute
{
    public SuiteTheoryAttribute()
    {
        if (SuiteArchive.Path is null)
            Skip = "the official suite (wasm-spec-2.0.zip) is missing";
    }
}
