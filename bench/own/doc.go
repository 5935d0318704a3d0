// Package own has custom models for the benchmarks, written as users write their own: as a step function on plain
// Go values, which tells a checker nothing else about the object. The benchmarks give the same functions to
// Pinyon's typed API, to the checker Porcupine, and to the drop-in, which is Pinyon behind Porcupine's API.
//
// A [Model] serves three purposes. Choose draws the operations of a simulated client, and Apply executes them: package
// gen makes histories with these two. Step, or Steps, tells a checker whether an output is legal. All models share the
// input type [In] and the output type [Out].
//
// Read own.go first, for these types. models.go has the models.
package own
