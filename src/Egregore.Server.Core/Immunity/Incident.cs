using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Core.Immunity;

/// <summary>The evidence behind an incident, from the easiest to fake to the hardest.</summary>
internal enum IncidentBasis : byte
{
    /// <summary>Other players' votes and reports only.</summary>
    Votes,

    /// <summary>The server's suspicion, or an appeal.</summary>
    Indication,

    /// <summary>A player in the world was convicted.</summary>
    Conviction,
}

/// <summary>The timeline of one player's suspected offence, for the console.</summary>
internal sealed class Incident(int id, PeerId peer, string name)
{
    private const int StepsMax = 40;
    private const long OpenMs = 600_000;
    private const long DuplicateWindowMs = 10_000;

    private readonly List<IncidentStep> _steps = [];

    public int Id => id;

    public PeerId Peer => peer;

    public string Name => name;

    /// <summary>The <see cref="SignedInputs"/> that prove it.</summary>
    public byte[]? Evidence { get; set; }

    public IncidentBasis Basis { get; set; }

    /// <summary>After a pause of ten minutes, a new incident begins.</summary>
    public bool IsOpen(long nowMs) => _steps.Count == 0 || nowMs - _steps[^1].TimeMs < OpenMs;

    public bool Has(IncidentType type) => _steps.Exists(step => step.Type == type);

    /// <summary>
    /// Adds a step, unless it repeats a recent one. A full timeline keeps its first half, and evicts the oldest vote or
    /// report in the second half.
    /// </summary>
    public void Add(IncidentType type, string text, long nowMs)
    {
        if (_steps.Exists(step => step.Type == type && step.Text == text && nowMs - step.TimeMs < DuplicateWindowMs))
            return;
        if (_steps.Count == StepsMax)
        {
            var vote = _steps.FindIndex(StepsMax / 2, step => step.Type is IncidentType.Seen or IncidentType.Reported);
            _steps.RemoveAt(Math.Max(vote, StepsMax / 2));
        }

        _steps.Add(new IncidentStep(nowMs, type, text));
    }

    public IncidentInfo Describe() => new(id, peer.ToString(), name, [.. _steps], Evidence is not null);
}
